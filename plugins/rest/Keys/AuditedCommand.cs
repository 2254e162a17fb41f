using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>A command that the audit log shows as sent. If it fails, a second line shows that, even if the client has left.</summary>
/// <param name="command">From <see cref="AuditLog.Describe"/>.</param>
/// <param name="client">From <see cref="AuditLog.NameOf"/>.</param>
internal sealed class AuditedCommand(AuditLog log, string command, string client)
{
    public static Task RecordUnsentAsync(IEnumerable<AuditedCommand> commands) =>
        Task.WhenAll(commands.Select(static one => one.RecordUnsentAsync()));

    /// <summary>Records it if the command fails. The error message is left out, because it may repeat a secret.</summary>
    public async Task<CommandReply> WatchAsync(Func<Task<CommandReply>> send)
    {
        var code = 0;
        try
        {
            var reply = await send();
            code = reply.Code;
            return reply;
        }
        catch (ModuleCallException refused)
        {
            code = refused.Errno;
            throw;
        }
        finally
        {
            if (code < 0)
            {
                await RecordFailureAsync(code);
            }
        }
    }

    private Task RecordFailureAsync(int code) =>
        log.WriteAsync($"{command} from {client} failed with error {code}", CancellationToken.None);

    private Task RecordUnsentAsync() => log.WriteAsync($"{command} from {client} was not sent", CancellationToken.None);
}
