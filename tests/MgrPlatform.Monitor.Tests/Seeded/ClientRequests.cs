using System.Collections.Concurrent;
using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>Turns a line of a history into a command, or into a pool operation of librados if it starts with <c>rados</c>.</summary>
internal static class ClientRequests
{
    private const uint CreatePool = 0x01;
    private const uint DeletePool = 0x02;
    private const uint CreateSelfManagedSnap = 0x21;
    private const uint DeleteSelfManagedSnap = 0x22;

    private static readonly ConcurrentDictionary<string, Message> Parsed = [];

    public static Message Parse(string line) => Parsed.GetOrAdd(line, static line => line.Split(' ') switch
    {
        ["rados", "mkpool", var name] => PoolOperation(CreatePool, name: name),
        ["rados", "rmpool", var pool] => PoolOperation(DeletePool, pool),
        ["rados", "mksnap", var pool] => PoolOperation(CreateSelfManagedSnap, pool),
        ["rados", "rmsnap", var pool, var snap] => PoolOperation(DeleteSelfManagedSnap, pool, snap),
        var words => Command(words),
    });

    private static MPoolOp PoolOperation(uint operation, string pool = "0", string snap = "0", string name = "") =>
        new(0, TestQuorum.Fsid, Number(pool), operation, Number(snap), name, -1);

    private static uint Number(string text) => uint.Parse(text, CultureInfo.InvariantCulture);

    // An argument such as "allow~r" contains a space.
    private static MMonCommand Command(string[] words)
    {
        string[] arguments = [.. words.Select(static word => word.Replace('~', ' '))];
        var command = ArgumentBinder.Bind(CommandCatalog.Monitor.Table, arguments).Command
            ?? throw new ArgumentException($"'{string.Join(' ', words)}' is not a command");
        command["format"] = "json";
        return new MMonCommand(0, TestQuorum.Fsid, [command.ToJsonString()]);
    }
}
