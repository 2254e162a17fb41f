using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Monitor.Tests.Harness;

/// <summary>Commands as an operator types them.</summary>
internal static class TypedCommands
{
    /// <returns>What it printed and said.</returns>
    public static string Type(this TestClient client, string line, int errno = 0)
    {
        var (code, status, output) = client.Run(Bind(CommandCatalog.Monitor, line));
        Assert.True(code == -errno, $"{line}: {code} {status}");
        return output + status;
    }

    /// <summary>Sends a command without waiting for its reply, and returns its transaction ID.</summary>
    public static ulong Start(this TestClient client, string line, byte[]? input = null) =>
        client.Ask(Bind(CommandCatalog.Monitor, line), input);

    public static void TypeAll(this TestClient client, params string[] lines) => Array.ForEach(lines, line => client.Type(line));

    /// <summary>At a monitor's admin socket.</summary>
    public static string Tell(this TestQuorum cluster, string monitor, string line, int errno = 0)
    {
        MCommandReply? reply = null;
        cluster.Give(monitor, new MonitorInput.Asked(Bind(CommandCatalog.MonitorTell, line).ToJsonString(), answer => reply = answer));
        cluster.Settle();
        Assert.True(reply!.Result == -errno, $"{line}: {reply.Result} {reply.Status}");
        return Encoding.UTF8.GetString(reply.Data.Span);
    }

    private static JsonObject Bind(CommandCatalog catalog, string line) => ArgumentBinder.Bind(catalog.Table, line.Split(' ')).Command
        ?? throw new ArgumentException($"'{line}' is no command");
}
