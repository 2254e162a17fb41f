using MgrPlatform.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Manager.Commands;

/// <summary>The <c>ceph device …</c> commands, except those of the <c>devicehealth</c> module.</summary>
internal static class DeviceCommands
{
    public static BuiltInReply List(CommandCall call, BuiltInContext context)
    {
        var table = new TextTable(("DEVICE", false), ("HOST:DEV", false), ("DAEMONS", false), ("WEAR", true), ("LIFE EXPECTANCY", false));
        return Reply(
            call,
            context.Devices.ById.Values,
            table,
            device =>
            [
                device.Id, Places(device), string.Join(' ', device.Daemons),
                device.Record.Wear is { } wear ? $"{(int)(100.1 * wear)}%" : "", device.Record.Expectancy(context.Now),
            ]);
    }

    public static BuiltInReply One(CommandCall call, BuiltInContext context)
    {
        var id = call.Arguments.Find("devid") ?? "";
        if (!context.Devices.ById.TryGetValue(id, out var device))
        {
            return BuiltInReply.Refuse(Errno.NotFound, $"device {id} not found");
        }

        return call.WantsJson
            ? BuiltInReply.Coded(0, call.Json(device.Write), "")
            : BuiltInReply.Text(
                $"device {id}\n"
                + string.Concat(device.Locations.Select(static place => $"attachment {place.Host} {place.Name} {place.Path}\n\n"))
                + $"{string.Join(',', device.Daemons)}\n{device.Record.Describe()}");
    }

    public static BuiltInReply OfDaemon(CommandCall call, BuiltInContext context)
    {
        var who = call.Arguments.Find("who") ?? "";
        var dot = who.IndexOf('.', StringComparison.Ordinal);
        if (dot <= 0)
        {
            return BuiltInReply.Refuse(Errno.Invalid, $"{who} is not a valid daemon name");
        }

        if (context.FindDaemon(new DaemonKey(who[..dot], who[(dot + 1)..])) is not { } daemon)
        {
            return BuiltInReply.Refuse(Errno.NotFound, $"daemon {who} not found");
        }

        var devices = context.Devices.ById;
        var table = new TextTable(("DEVICE", false), ("HOST:DEV", false), ("EXPECTED FAILURE", false));
        return Reply(
            call,
            DeviceUse.IdsOf(daemon).Select(id => devices.GetValueOrDefault(id)).OfType<DeviceUse>(),
            table,
            device => [device.Id, Places(device), device.Record.Expectancy(context.Now)]);
    }

    public static BuiltInReply OnHost(CommandCall call, BuiltInContext context)
    {
        var host = call.Arguments.Find("host") ?? "";
        var table = new TextTable(("DEVICE", false), ("DEV", false), ("DAEMONS", false), ("EXPECTED FAILURE", false));
        return Reply(
            call,
            context.Devices.OnHost(host),
            table,
            device =>
            [
                device.Id, string.Join(' ', device.Locations.Where(place => place.Host == host).Select(static place => place.Name)),
                string.Join(' ', device.Daemons), device.Record.Expectancy(context.Now),
            ]);
    }

    public static BuiltInReply SetLifeExpectancy(CommandCall call, BuiltInContext context)
    {
        UTime Time(string text) =>
            DeviceRecord.ParseTime(text) ?? throw new CommandException(Errno.Invalid, $"unable to parse datetime '{text}'");
        var id = call.Arguments.Find("devid") ?? "";
        var from = Time(call.Arguments.Find("from") ?? "");
        var to = call.Arguments.Find("to") is { Length: > 0 } end ? Time(end) : UTime.Zero;
        return Store(id, DeviceRecord.Of(id, context.Devices.Records).Expecting(from, to, context.Now));
    }

    public static BuiltInReply RemoveLifeExpectancy(CommandCall call, BuiltInContext context)
    {
        var id = call.Arguments.Find("devid") ?? "";
        return Store(id, DeviceRecord.Of(id, context.Devices.Records).WithoutExpectancy());
    }

    private static BuiltInReply Store(string id, DeviceRecord record) =>
        new(null, [new BuiltInEffect.AskMonitors(record.StoreCommand(id), IsSilent: true)]);

    private static BuiltInReply Reply(CommandCall call, IEnumerable<DeviceUse> devices, TextTable table, Func<DeviceUse, string[]> row)
    {
        if (call.WantsJson)
        {
            return BuiltInReply.Coded(
                0,
                call.Json(json =>
                {
                    json.WriteStartArray();
                    foreach (var device in devices)
                    {
                        device.Write(json);
                    }

                    json.WriteEndArray();
                }),
                "");
        }

        foreach (var device in devices)
        {
            table.Add(row(device));
        }

        return BuiltInReply.Text(table.WriteTo);
    }

    private static string Places(DeviceUse device) =>
        string.Join(' ', device.Locations.Select(static place => $"{place.Host}:{place.Name}"));
}
