using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <content>Calls into the module. They go straight to its current run.</content>
internal sealed partial class ModuleAgent
{
    /// <summary>Refers to the running code, if there is any.</summary>
    public bool HasManifest => (Current?.Plugin ?? Plugin) is { IsCephPlugin: false };

    public string WhyUnavailable() => UnavailableModule.Describe(this);

    /// <summary>Checks the command and its caller against the declaration of the run that executes it, and executes it.</summary>
    public Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var listed = _shared.Commands.Table.Find(request.Prefix);
        bool OnlyReads(ModuleRun run) =>
            run.Declarations.Commands.Any(command => command.Permission == "r" && command.Prefix == request.Prefix);
        return Gate.CallAsync(OnlyReads, ExecuteInAsync, Refuse, cancellationToken);

        CommandResult Refuse()
        {
            var denied = listed is null ? null : CommandAdmission.Refuse(listed, request, out _, passesMisfits: !HasManifest);
            return denied ?? (!_env.Backend.EnabledModules.Contains(Name)
                ? CommandResult.Failure(Errno.NotSupported, UnavailableModule.NotEnabled(Name, request.Prefix))
                : CommandResult.Failure(UnavailableModule.Code(this), WhyUnavailable()));
        }

        async Task<CommandResult> ExecuteInAsync(ModuleRun run)
        {
            // The table and the current run are not replaced in one step, so during a reload they can differ.
            var declared = run.Declarations.Commands;
            var entry = declared.Any(command => ReferenceEquals(command, listed?.Declaration))
                ? listed
                : CommandTable.Empty.With(Name, declared).Table.Find(request.Prefix);
            return entry is null
                ? CommandResult.Failure(Errno.TryAgain, $"module '{Name}' is being reloaded and has no command '{request.Prefix}' now")
                : await ExecuteAsync(run, entry, request, cancellationToken);
        }
    }

    /// <summary>Counts a failure that is not the response to a call. Its trace is logged separately.</summary>
    public void CountFailure(string error) => Account.CountFailure(error, _env.Time.GetUtcNow());

    public string ForOperator(string text) => AdaptHints(Secrets.Apply(text));

    public string EnableCommand => _env.EnableCommand(Name);

    public string AdaptHints(string message) => _env.Options.Hints.Adapt(message, new ModuleHintScope(this, _shared.Modules, _env));

    public string AddressLine(string line) => _env.Options.Hints.Address(line, new ModuleHintScope(this, _shared.Modules, _env));

    /// <summary>Masks from now on those secrets of another module that it passes to this one.</summary>
    public void ReceiveSecrets(ModuleAgent sender, IEnumerable<string> texts)
    {
        if (TakesSecretsOf(sender))
        {
            Secrets.Receive(sender.Secrets, texts);
        }
    }

    /// <summary>A gateway such as rest writes audit records. A module must not blank out words in them by choosing its secrets.</summary>
    public bool TakesSecretsOf(ModuleAgent sender) =>
        sender != this && Plugin?.Capabilities is not { CallRoutes: true, IsUnrestricted: false };

    private async Task<CommandResult> ExecuteAsync(
        ModuleRun run, CommandEntry entry, CommandRequest request, CancellationToken cancellationToken)
    {
        if (DeclarationTag.Refuse(entry, hasManifest: !run.Plugin.IsCephPlugin, request) is { } stale)
        {
            return stale;
        }

        if (CommandAdmission.Refuse(entry, request, out var bound, passesMisfits: run.Plugin.IsCephPlugin) is { } refusal)
        {
            return refusal;
        }

        Secrets.Remember(entry.Declaration, bound.Command);
        var session = _shared.Sessions.Open(bound);
        try
        {
            var result = await run.ExecuteAsync(bound, session, cancellationToken);
            return run.Plugin.IsCephPlugin ? CephPhrases.MarkDenial(result) : result;
        }
        finally
        {
            _shared.Sessions.Close(session);
        }
    }
}
