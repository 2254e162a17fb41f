using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rebalance.Jobs;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance;

// The options, commands and jobs that move data.
public sealed partial class RebalanceModule : IDisposable
{
    internal const string DrainJob = "drain";
    private const string BalanceJob = "balance";
    private const string UndoJob = "undo";

    internal static readonly string[] JobNames = [BalanceJob, DrainJob, UndoJob];

    // Steps and commands take turns, so that none of them acts on a map that another is changing.
    private readonly SemaphoreSlim _turn = new(1);
    private readonly JobRunner _balance = new(BalanceJob);
    private readonly JobRunner _drain = new(DrainJob);
    private readonly JobRunner _undo = new(UndoJob);
    private readonly PreviewCache _previews = new();

    [ModuleOption(Description = "Moving PGs of which one OSD may be the primary, a source or a target", Min = 1)]
    public int MaxBackfills { get; private set; } = 2;

    [ModuleOption(Description = "Share of the cluster's data that may be moving", Min = 0, Max = 1)]
    public double MaxMisplaced { get; private set; } = 0.05;

    [ModuleOption(Description = "When moves may start, such as '22:00-06:00' (UTC) or '22:00-06:00 Europe/Berlin'; empty for any time")]
    public string Window { get; private set; } = "";

    [ModuleOption(Description = "Time between the steps of a job", Min = 1, Max = 3600)]
    public TimeSpan Interval { get; private set; } = TimeSpan.FromSeconds(15);

    [ModuleOption(Description = "Time without progress after which a job is blocked", Min = 1)]
    public TimeSpan StallTimeout { get; private set; } = TimeSpan.FromMinutes(10);

    private DrainCommands Drains => new(Host, _drain);

    public void Dispose() => _turn.Dispose();

    [ModuleCommand("rebalance start", Description = "Balance the OSDs gradually; with --continuous, keep them balanced")]
    public Task<string> StartAsync(
        [Argument(Name = "class", Description = ArgumentTexts.Class, Example = "hdd")] string? deviceClass = null,
        [Argument(Description = ArgumentTexts.Pool, Example = "rbd")] string? pool = null,
        [Argument(Description = ArgumentTexts.MaxBytes, Example = "500G")] string? maxBytes = null,
        [Argument(Description = "Keep the OSDs balanced until the job is stopped", Example = "true")] bool continuous = false,
        [Argument(Description = ArgumentTexts.IgnoreWeights)] bool ignoreWeights = false,
        CancellationToken cancellationToken = default)
    {
        var state = new JobState
        {
            DeviceClass = deviceClass,
            Pool = pool,
            MaxBytes = ByteSize.Parse(maxBytes),
            Continuous = continuous,
            IgnoresWeights = ignoreWeights,
        };
        return InTurnAsync(() => StartBalanceAsync(state, cancellationToken), cancellationToken);
    }

    [ModuleCommand("rebalance drain", Description = "Move all data off OSDs or CRUSH buckets; with --dry-run, only check that it fits")]
    public Task<CommandReply> DrainAsync(
        [Argument(Description = ArgumentTexts.Names, Example = "node-001")] string[] names,
        [Argument(Description = "Only check that the data fits", Example = "true")] bool dryRun = false,
        [Argument(Description = ArgumentTexts.Commands)] bool commands = false,
        [Argument(Description = ArgumentTexts.Reverse)] bool reverse = false,
        [Argument(Description = ArgumentTexts.AllowEstimates)] bool allowEstimates = false,
        [Argument(Description = ArgumentTexts.IgnoreWeights)] bool ignoreWeights = false,
        CancellationToken cancellationToken = default)
    {
        var request = new DrainRequest(names, dryRun, ignoreWeights, new PrintedCommands(commands, reverse, allowEstimates));
        return InTurnAsync(RunAsync, cancellationToken);

        async Task<CommandReply> RunAsync()
        {
            await _undo.RequireFinishedAsync(Host, cancellationToken);
            return await Drains.DrainAsync(request, cancellationToken);
        }
    }

    [ModuleCommand("rebalance undrain", Description = "Let balancing fill drained OSDs or CRUSH buckets again")]
    public Task<string> UndrainAsync(
        [Argument(Description = ArgumentTexts.Names, Example = "osd.3 osd.4")] string[] names, CancellationToken cancellationToken) =>
        InTurnAsync(() => Drains.UndrainAsync(names, cancellationToken), cancellationToken);

    [ModuleCommand("rebalance hold", Description = "Cancel backfill by pinning remapped PGs where their data is")]
    public async Task<CommandReply> HoldAsync(
        CommandContext context,
        [Argument(Description = "Only PGs that move to or from these OSDs or CRUSH buckets", Example = "node-001")] string[]? names = null,
        [Argument(Description = ArgumentTexts.Pool, Example = "rbd")] string? pool = null,
        [Argument(Description = ArgumentTexts.Commands)] bool commands = false,
        [Argument(Description = ArgumentTexts.Reverse)] bool reverse = false,
        CancellationToken cancellationToken = default)
    {
        var hold = new HoldCommand(Host, names ?? [], pool, new PrintedCommands(commands, reverse));

        // Tens of thousands of upmaps can take longer than a command may.
        const double UsableShare = 0.9;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter((UsableShare * context.TimeLeft) ?? Timeout.InfiniteTimeSpan);
        try
        {
            return await InTurnAsync(() => hold.RunAsync(timeout.Token), timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return CommandReply.Failure(ErrorCode.TryAgain, "timed out before all PGs were pinned; run the command again to continue");
        }
    }

    [ModuleCommand("rebalance undo", Description = "Gradually give PGs the OSDs that they had before the last job, or before hold")]
    public Task<string> UndoAsync(
        [Argument(Choices = "balance|drain|hold", Description = "What to revert", Example = "drain")] string what,
        CancellationToken cancellationToken) =>
        InTurnAsync(() => UndoCommand.RunAsync(Host, _undo, what, cancellationToken), cancellationToken);

    [ModuleCommand("rebalance stop", Description = "Cancel the jobs; PGs that are already moving continue")]
    public async Task<CommandReply> StopAsync(CancellationToken cancellationToken)
    {
        var jobs = (await Host.Jobs.ListAsync(cancellationToken)).Where(static job => !job.IsFinished).ToList();
        foreach (var job in jobs)
        {
            var cancel = new JsonObject { ["prefix"] = "module job cancel", ["module"] = "rebalance", ["job"] = job.Name };
            if (await MonitorCommands.TrySendAsync(Host, CephTarget.Mgr, cancel, cancellationToken) is { IsSuccess: false } failure)
            {
                var remedy = $"To stop the job yourself, run 'module job cancel rebalance {job.Name}'";
                return failure with { Status = $"{failure.Status}\n{remedy}" };
            }
        }

        return CommandReply.Success(
            jobs.Count == 0 ? "No job is running.\n" : "Stopped. PGs that are moving continue, unless you run 'rebalance hold'.\n");
    }

    [ModuleCommand("rebalance status", Permission = "r", Description = "Show the progress of the jobs, and why they wait")]
    public async Task<object> StatusAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var report = await StatusReport.ReadAsync(Host, cancellationToken);
        return context.WantsData ? report : report.ToText();
    }

    [ModuleCommand("rebalance usage", Permission = "r", Description = "Show each OSD's usage now and after the job or the plan")]
    public async Task<ResultTable> UsageAsync(
        [Argument(Description = "Show the totals instead of each OSD")] bool summary = false,
        CancellationToken cancellationToken = default)
    {
        var preview = await InTurnAsync(() => _previews.GetAsync(Host, [_drain, _undo, _balance], cancellationToken), cancellationToken);
        return summary ? preview.ToSummary() : preview.ToTable();
    }

    [Job(Name = BalanceJob, Description = "Balance the OSDs by bytes")]
    public async Task<JobStep> StepBalanceAsync(Job job, CancellationToken cancellationToken) =>
        await _drain.FindUnfinishedAsync(Host, cancellationToken) is { Status: "running" }
            ? JobStep.Next(message: "waiting for the drain to finish", after: Interval)
            : await StepAsync(_balance, job, cancellationToken);

    [Job(Name = DrainJob, Description = "Move all data off some OSDs", Cleanup = nameof(CancelDrainAsync))]
    public Task<JobStep> StepDrainAsync(Job job, CancellationToken cancellationToken) => StepAsync(_drain, job, cancellationToken);

    [Job(Name = UndoJob, Description = "Take back the changes of a job or of hold")]
    public Task<JobStep> StepUndoAsync(Job job, CancellationToken cancellationToken) => StepAsync(_undo, job, cancellationToken);

    public async Task CancelDrainAsync(Job job, CancellationToken cancellationToken)
    {
        var state = JobRunner.StateOf(job);
        await InTurnAsync(ReleaseAsync, cancellationToken);

        async Task<int> ReleaseAsync()
        {
            var model = await Host.GetPlacementModelAsync(cancellationToken);
            return await DrainedOsds.ReleaseAsync(Host, model, state.Drain!.Except(state.DrainedBefore), cancellationToken);
        }
    }

    private async Task<string> StartBalanceAsync(JobState state, CancellationToken cancellationToken)
    {
        if (state is { Continuous: true, MaxBytes: not null })
        {
            throw new CommandException(ErrorCode.Invalid, "--max-bytes ends a job, so it cannot be combined with --continuous");
        }

        PlanInput.Validate(await Host.GetPlacementModelAsync(cancellationToken), state.Restrict(new PlanOptions()));
        await _undo.RequireFinishedAsync(Host, cancellationToken);
        await Preconditions.RequireAllAsync(Host, cancellationToken);
        var title = "Balancing" + (state.Pool is null ? "" : $" pool {state.Pool} on") + $" {state.DeviceClass ?? "all"} OSDs";
        await _balance.StartAsync(Host, state.Continuous ? $"{title} continuously" : title, state, cancellationToken);
        return StatusReport.Started;
    }

    private StepLimits ReadLimits() => new(MaxBackfills, MaxMisplaced, TimeWindow.Parse(Window)) { StallTimeout = StallTimeout };

    private Task<JobStep> StepAsync(JobRunner runner, Job job, CancellationToken cancellationToken) =>
        InTurnAsync(() => runner.StepAsync(Host, job, ReadLimits, Interval, cancellationToken), cancellationToken);

    private async Task<T> InTurnAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            return await work();
        }
        finally
        {
            _turn.Release();
        }
    }
}
