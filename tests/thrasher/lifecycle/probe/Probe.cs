using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

/// <summary>The .NET probe. See ../probes.py.</summary>
public sealed class Probe : MgrModule
{
    private readonly JsonNode _probe = JsonNode.Parse(File.ReadAllText($"{Environment.GetEnvironmentVariable("MGRP_PATH")}/probe.json"))!;
    private readonly Guid _run = Guid.NewGuid();
    private readonly Lock _trace = new();
    private (string Option, string Secret) _loaded;
    private string? _store;
    private long _started;

    [ModuleOption]
    public string Option { get; private set; } = "0";

    [ModuleOption(Secret = true)]
    public string Secret { get; private set; } = "0";

    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    [Job]
    public JobStep Count(Job job)
    {
        var step = job.GetState<int>();
        Record($"step {job.Key} {step}");
        return step == (int)_probe["steps"]! ? JobStep.Done() : JobStep.Next(state: step + 1, after: TimeSpan.FromSeconds(1));
    }

    // This is the only part of the load phase in which Host is available.
    protected override string? CanRun()
    {
        _store = Host.Store.Get("value");
        _loaded = (Option, Secret);
        return null;
    }

    protected override IEnumerable<DeclaredCommand> DeclareCommands() =>
        [new($"{_probe["name"]} name=action,type=CephString name=value,type=CephString,req=false", "Change or show the state")];

    protected override async Task<CommandReply> HandleCommandAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var value = (string?)context.Command["value"] ?? "";
        switch ((string?)context.Command["action"])
        {
            case "store":
                await Host.Store.SetAsync("value", value, cancellationToken);
                _store = value;
                break;
            case "job":
                await Host.Jobs.StartAsync("count", key: value, title: "Counting", state: 1, cancellationToken);
                break;
        }

        var state = new JsonObject
        {
            ["version"] = (string?)_probe["version"],
            ["started"] = _started,
            ["store"] = _store,
            ["option"] = Option,
            ["secret"] = Secret,
            ["loaded"] = new JsonObject { ["option"] = _loaded.Option, ["secret"] = _loaded.Secret },
        };
        return CommandReply.Success(state.ToJsonString());
    }

    protected override async Task ServeAsync(CancellationToken cancellationToken)
    {
        if ((bool)_probe["broken"]!)
        {
            throw new InvalidOperationException("this version is broken");
        }

        _started = Now;
        using var stopping = cancellationToken.Register(() => Record("stopping"));
        while (true)
        {
            Record("sending");
            var reply = await Host.SendCommandAsync(CephTarget.Mon, _probe["change"]!.DeepClone().AsObject(), cancellationToken);
            if (reply.IsSuccess)
            {
                Record("changed");
            }

            await Task.Delay((int)_probe["interval_ms"]!, cancellationToken);
        }
    }

    protected override async Task ServeStandbyAsync(CancellationToken cancellationToken)
    {
        Record("standby");
        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Record("stopping");
    }

    private void Record(string text)
    {
        lock (_trace)
        {
            File.AppendAllText($"{_probe["traces"]}/{_probe["name"]}.{Host.Identity.MgrId}.{_run}", $"{Now} {text}\n");
        }
    }
}
