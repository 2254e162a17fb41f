using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>
/// The read-only keys of modules that are observed or sandboxed. The operator creates them. Each is fetched from the monitors when it is
/// needed, so that its capabilities can be checked and the host stores no copy.
/// </summary>
internal sealed partial class ReaderKeys(HostEnvironment env, RunFolder runFolder)
{
    private const string Caps = "mon 'allow r' osd 'allow r class-read' mds 'allow r'";
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    /// <exception cref="ModuleCallException">There is no such key. The message has the commands that create one.</exception>
    public async Task<RadosLogin> LoginAsync(string module, RadosLogin host, CancellationToken cancellationToken)
    {
        var entity = RadosLogin.ReaderPrefix + module;
        var key = await FetchKeyAsync(module, entity, host, cancellationToken);

        // The host's own ceph.conf may contain keys.
        var configuration = OutputOf(await AskAsync(new JsonObject { ["prefix"] = "config generate-minimal-conf" }, cancellationToken));
        var folder = RadosFiles.EnsureFolder(runFolder.FullName, module);
        var options = host.ConnectionOptions
            .SetItem("keyring", RadosFiles.Write(folder, "keyring", Encoding.UTF8.GetBytes($"[{entity}]\nkey = {key}\n")))
            .SetItem("auth_client_required", "cephx") // Without cephx, Ceph enforces no capabilities.
            .SetItem("client_mount_timeout", "20");
        return new RadosLogin(entity, host.Cluster, RadosFiles.Write(folder, "ceph.conf", configuration.Span), options);
    }

    private static ReadOnlyMemory<byte> OutputOf(CommandResult reply) => reply.IsSuccess
        ? reply.Output
        : throw new ModuleCallException(reply.Code, $"cannot fetch the module's librados settings from the monitors: {reply.Status}");

    // Profiles are not accepted, because what they allow depends on the release.
    [GeneratedRegex(@"^allow (r|class-read|r class-read)( (pool|namespace|path|fsname)=[\w./*-]+| object_prefix [\w.-]+)*\z")]
    private static partial Regex ReadGrant();

    private async Task<string> FetchKeyAsync(string module, string entity, RadosLogin host, CancellationToken cancellationToken)
    {
        var reply = await AskAsync(new JsonObject { ["prefix"] = "auth get", ["entity"] = entity, ["format"] = "json" }, cancellationToken);
        var create = $"  ceph auth get-or-create {entity} {Caps}";
        var reload = env.Options.RunsSchedules ? $"\n  {env.Options.Hints.Line($"module reload {module}")}" : "";
        if (reply.Code == -Errno.NotFound)
        {
            throw Refuse($"To create it, run:\n{create}{reload}");
        }

        if (reply.Code == -Errno.AccessDenied && env.Options.IsSidecar)
        {
            throw Refuse(
                $"To create it and let {host.Name} fetch it, run:\n{create}\n"
                + $"  ceph auth caps {host.Name} mon 'allow r, {RadosLogin.ReaderGrant}' mgr 'allow r'\n"
                + $"The second line replaces the capabilities of {host.Name}, so add any others that it has. "
                + $"Then run: {env.Options.Hints.Line($"module reload {module}")}");
        }

        var entry = JsonElement.Parse(OutputOf(reply).Span)[0];
        foreach (var caps in entry.GetProperty("caps").EnumerateObject())
        {
            if (!$"{caps.Value}".Split(',', StringSplitOptions.TrimEntries).All(static grant => ReadGrant().IsMatch(grant)))
            {
                throw Refuse(
                    $"{entity} has {caps.Name} '{caps.Value}', which may allow changes. To restrict it, run:\n"
                    + $"  ceph auth caps {entity} {Caps}{reload}");
            }
        }

        return $"{entry.GetProperty("key")}";

        ModuleCallException Refuse(string remedy) => new(
            -Errno.NotSupported, $"in observe mode or a sandbox, module '{module}' needs its own read-only key for librados. {remedy}");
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
