using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>
/// The keys of modules that do not get the host's key. The operator creates them. Each is fetched from the monitors when it is needed,
/// so that its capabilities can be checked and the host stores no copy.
/// </summary>
internal sealed class ModuleKeys(HostEnvironment env, RunFolder runFolder)
{
    private const string ReaderCaps = "mon 'allow r' osd 'allow r class-read' mds 'allow r'";
    private const string WriterCaps = "mon 'profile rbd' osd 'profile rbd pool=POOL'";
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    /// <exception cref="ModuleCallException">There is no such key. The message has the commands that create one.</exception>
    public async Task<RadosLogin> LoginAsync(ModuleCalls caller, RadosKey kind, RadosLogin host, CancellationToken cancellationToken)
    {
        var entity = (kind == RadosKey.Writer ? RadosLogin.WriterPrefix : RadosLogin.ReaderPrefix) + caller.Agent.Name;
        var key = await FetchKeyAsync(caller, kind, entity, host, cancellationToken);

        // The host's own ceph.conf may contain keys.
        var configuration = OutputOf(await AskAsync(new JsonObject { ["prefix"] = "config generate-minimal-conf" }, cancellationToken));
        var folder = PrivateFolder.Ensure(RadosFiles.FolderOf(runFolder.FullName, caller.Agent.Name, caller.Run));
        var options = host.ConnectionOptions
            .SetItem("keyring", RadosFiles.Write(folder, "keyring", Encoding.UTF8.GetBytes($"[{entity}]\nkey = {key}\n")))
            .SetItem("auth_client_required", "cephx") // Without cephx, Ceph enforces no capabilities.
            .SetItem("client_mount_timeout", "20");
        return new RadosLogin(entity, host.Cluster, RadosFiles.Write(folder, "ceph.conf", configuration.Span), options);
    }

    /// <summary>Deletes the key file of a run that has exited.</summary>
    public void Remove(string module, int run) => StateFolder.RemoveLeftover(RadosFiles.FolderOf(runFolder.FullName, module, run));

    private static ReadOnlyMemory<byte> OutputOf(CommandResult reply) => reply.IsSuccess
        ? reply.Output
        : throw new ModuleCallException(reply.Code, $"cannot fetch the module's librados settings from the monitors: {reply.Status}");

    private async Task<string> FetchKeyAsync(
        ModuleCalls caller, RadosKey kind, string entity, RadosLogin host, CancellationToken cancellationToken)
    {
        var (module, writes) = (caller.Agent.Name, kind == RadosKey.Writer);
        var reply = await AskAsync(new JsonObject { ["prefix"] = "auth get", ["entity"] = entity, ["format"] = "json" }, cancellationToken);
        var (example, run) = writes ? (WriterCaps, "replace POOL with the module's pool, and run") : (ReaderCaps, "run");
        var create = $"  ceph auth get-or-create {entity} {example}";
        var reload = env.Options.RunsSchedules ? $"\n  {env.Options.Hints.Line($"module reload {module}")}" : "";
        if (reply.Code == -Errno.NotFound)
        {
            throw Refuse($"To create it, {run}:\n{create}{reload}");
        }

        if (reply.Code == -Errno.AccessDenied && env.Options.IsSidecar)
        {
            var grants = writes ? $"{RadosLogin.ReaderGrant}, {RadosLogin.WriterGrants}" : RadosLogin.ReaderGrant;
            throw Refuse(
                $"To create it and let {host.Name} fetch it, {run}:\n{create}\n"
                + $"  ceph auth caps {host.Name} mon 'allow r, {grants}' mgr 'allow r'\n"
                + $"The second line replaces the capabilities of {host.Name}, so add any others that it has. "
                + $"Then run: {env.Options.Hints.Line($"module reload {module}")}");
        }

        var entry = JsonElement.Parse(OutputOf(reply).Span)[0];
        foreach (var caps in entry.GetProperty("caps").EnumerateObject())
        {
            if (KeyGrants.FindRefused(kind, caps.Name, $"{caps.Value}") is { } grant)
            {
                var reason = writes ? "is not one of the accepted grants for single pools or paths" : "may allow changes";
                throw Refuse(
                    $"{entity} has {caps.Name} '{grant}', which {reason}. To restrict it, {run}:\n"
                    + $"  ceph auth caps {entity} {example}{reload}");
            }
        }

        return $"{entry.GetProperty("key")}";

        ModuleCallException Refuse(string remedy) => new(-Errno.NotSupported, $"{ExplainNeed(caller, kind)} {remedy}");
    }

    private string ExplainNeed(ModuleCalls caller, RadosKey kind)
    {
        var module = caller.Agent.Name;
        if (kind == RadosKey.Writer)
        {
            return $"module '{module}' needs its own key to write through librados.";
        }

        return caller.Plugin.Capabilities.RadosWrite
            ? $"module '{module}' gets its key for writing only in act mode ({env.Options.Hints.Line($"module mode {module} act")}). "
                + "In observe mode, it needs its own read-only key for librados."
            : $"in observe mode or a sandbox, module '{module}' needs its own read-only key for librados.";
    }

    private async Task<CommandResult> AskAsync(JsonObject command, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ResponseTimeout, env.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await env.Backend.SendCommandAsync(new CommandTarget("mon", ""), command, default, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return CommandResult.Failure(Errno.TimedOut, $"no response within {ResponseTimeout.TotalSeconds:0} s");
        }
    }
}
