using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Config;

namespace MgrPlatform.Monitor.Services.ConfigKey;

/// <summary>The <c>config-key …</c> commands.</summary>
internal static class KvCommands
{
    public static IReadOnlyList<MonitorCommand> Of(KvService kv) => new CommandHandlers()
        .Read("config-key get", call => Get(kv, call))
        .Write("config-key set", call => Set(kv, call))
        .Write("config-key put", call => Set(kv, call))
        .Write("config-key del", call => Remove(kv, call))
        .Write("config-key rm", call => Remove(kv, call))
        .Read("config-key exists", call => Exists(kv, call))
        .Read("config-key list", call => List(kv, call))
        .Read("config-key ls", call => List(kv, call))
        .Read("config-key dump", call => Dump(kv, call))
        .Commands;

    private static CommandResult Get(KvService kv, CommandCall call)
    {
        var key = call.Arguments.String("key");
        return kv.Find(key) is { } value
            ? new CommandResult(0, value, "")
            : CommandResult.Failure(Errno.NotFound, "");
    }

    private static CommandResult Exists(KvService kv, CommandCall call)
    {
        var key = call.Arguments.String("key");
        return kv.Find(key) is null
            ? CommandResult.Failure(Errno.NotFound, $"key '{key}' doesn't exist")
            : CommandResult.FromStatus($"key '{key}' exists");
    }

    private static CommandOutcome Set(KvService kv, CommandCall call)
    {
        var key = call.Arguments.String("key");
        var value = call.Input.Length > 0 ? call.Input.ToArray() : Encoding.UTF8.GetBytes(call.Arguments.String("val", ""));
        if (value.Length > kv.MaximumValue)
        {
            throw new CommandException(
                Errno.FileTooBig,
                $"error: entry size limited to {kv.MaximumValue} bytes. Use 'mon config key max entry size' to manually adjust");
        }

        return Change(kv, call, key, value, "set " + key);
    }

    private static CommandOutcome Remove(KvService kv, CommandCall call)
    {
        var key = call.Arguments.String("key");
        if (kv.FindPending(key) is null)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus("key deleted")); // Ceph reports this whether or not the key existed.
        }

        return Change(kv, call, key, null, "key deleted");
    }

    // The configuration database is stored here too. Changing one of its keys has the same effect as "config set" or "config rm".
    private static CommandOutcome Change(KvService kv, CommandCall call, string key, byte[]? value, string status)
    {
        if (ConfigEntry.FromStore(key, "") is { } option && kv.Options is { } options)
        {
            if (!options.CanChange)
            {
                return CommandOutcome.Retry;
            }

            options.Set(option.Who, option.Name, value is null ? null : Encoding.UTF8.GetString(value), ConfigCommands.Author(call));
        }
        else if (value is null)
        {
            kv.Remove(key);
        }
        else
        {
            kv.Set(key, value);
        }

        return CommandOutcome.AfterCommit(CommandResult.FromStatus(status));
    }

    private static CommandResult List(KvService kv, CommandCall call) => call.Json(
        json =>
        {
            json.WriteStartArray();
            foreach (var (key, _) in kv.Entries())
            {
                json.WriteStringValue(key);
            }

            json.WriteEndArray();
        },
        prettyByDefault: true);

    private static CommandResult Dump(KvService kv, CommandCall call) => call.Json(
        json =>
        {
            json.WriteStartObject();
            foreach (var (key, value) in kv.Entries(call.Arguments.String("key", "")))
            {
                json.WriteString(key, Shown(value!));
            }

            json.WriteEndObject();
        },
        prettyByDefault: true);

    // Text, such as a certificate, is shown as it is. For binary values only the length is shown.
    private static string Shown(byte[] value) =>
        Array.TrueForAll(value, static b => b is >= 0x20 and < 0x7f or (byte)'\n' or (byte)'\t' or (byte)'\r')
            ? Encoding.UTF8.GetString(value)
            : $"<<< binary blob of length {value.Length} >>>";
}
