using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.State;

namespace MgrPlatform.Manager.Tell;

/// <summary>Ceph-compatible commands that show and change a running manager's options.</summary>
internal static class ConfigTellCommands
{
    private static readonly ConditionalWeakTable<OptionSchema, JsonDocument> ParsedSchemas = [];

    public static CommandResult Get(CommandCall call, ConfigSnapshot options)
    {
        var name = call.Arguments.Find("var")!;
        return ConfigViews.Find(options, name) is { } value
            ? Reply(call, json => json.WriteString(name, value))
            : Refuse(Errno.NotFound, $"error getting '{name}'");
    }

    public static CommandResult Show(CommandCall call, ConfigSnapshot options) =>
        new(0, call.JsonAnyway(json => ConfigViews.Write(options, json)), "");

    /// <summary>All explicitly set options, or the requested one, with the values at each level.</summary>
    public static CommandResult Diff(CommandCall call, ConfigSnapshot options)
    {
        var asked = call.Arguments.Find("var");
        if (asked is not null && options.FindDefault(asked) is null)
        {
            return Refuse(Errno.NotFound, $"error getting '{asked}'");
        }

        JsonObject diff = [];
        foreach (var name in asked is null ? ConfigReport.SetNames(options) : [asked])
        {
            diff[name] = ConfigReport.Diff(options, name, value => ConfigJson.AsInCommands(options.FindOption(name)?.Type, value));
        }

        return Reply(call, json =>
        {
            json.WritePropertyName("diff");
            diff.WriteTo(json);
        });
    }

    public static CommandResult Help(CommandCall call, ConfigSnapshot options)
    {
        var declared = ParsedSchemas.GetValue(options.Schema, static schema => JsonDocument.Parse(schema.Document));
        var all = declared.RootElement.GetProperty("options");
        if (call.Arguments.Find("var") is not { } name)
        {
            return Reply(call, json => WriteUnder(json, "options", all));
        }

        return all.EnumerateArray().FirstOrDefault(option => option.GetProperty("name").ValueEquals(name)) is
            { ValueKind: JsonValueKind.Object } found
            ? Reply(call, json => WriteUnder(json, "option", found))
            : CommandResult.Failure(Errno.NotFound, $"Setting not found: '{name}'");
    }

    public static CommandResult Set(CommandCall call, RunningOptions options)
    {
        var name = call.Arguments.Find("var")!;
        var text = string.Join(' ', call.Arguments.Strings("val"));
        var (errno, reason) = Change(options, name, text, out var remark);
        return errno == 0
            ? Reply(call, json => json.WriteString("success", remark))
            : Refuse(errno, $"error setting '{name}' to '{text}'", reason);
    }

    public static CommandResult Unset(CommandCall call, RunningOptions options)
    {
        var name = call.Arguments.Find("var")!;
        if (options.Current.Schema.Find(name) is null)
        {
            return Refuse(Errno.Invalid, $"error unsetting '{name}'");
        }

        var before = options.Current;
        options.Override(name, null);
        return Reply(call, static _ => { }, DescribeChange(name, before, options.Current));
    }

    /// <summary>Applies options in command-line form. The first rejected one is reported; those before it stay in effect.</summary>
    public static CommandResult Inject(CommandCall call, RunningOptions options)
    {
        var (given, others) = CephCommandLine.ParseInjected(call.Arguments.Strings("injected_args"));
        if (others.Count > 0)
        {
            return CommandResult.Failure(Errno.Invalid, $"failed to parse arguments: {string.Join(' ', others)}; write --option=value");
        }

        var remarks = new StringBuilder();
        foreach (var argument in given)
        {
            if (argument.FindInjectionProblem() is { } problem)
            {
                return CommandResult.Failure(Errno.Invalid, problem);
            }

            var (_, name, text) = argument;
            var (errno, reason) = Change(options, name, text, out var remark);
            if (errno != 0)
            {
                return CommandResult.Failure(
                    errno == Errno.NotFound ? Errno.Invalid : errno,
                    $"Parse error setting {name} to '{text}' using injectargs ({reason}).");
            }

            remarks.Append(remark);
        }

        return Reply(call, static _ => { }, remarks.ToString());
    }

    /// <param name="remark">The message returned for a successful change.</param>
    /// <returns>0 or an errno value, and the reason.</returns>
    private static (int Errno, string Reason) Change(RunningOptions options, string name, string text, out string remark)
    {
        remark = "";
        if (options.Current.Schema.Find(name) is not { } option)
        {
            return (Errno.NotFound, "there is no such option");
        }

        if (!option.CanUpdate)
        {
            return (Errno.PermissionDenied, $"Configuration option '{name}' may not be modified at runtime");
        }

        if (!ConfigValue.TryParse(option, text, out var value, out var error))
        {
            return (error == ConfigValue.WrongLevel ? Errno.OutOfRange : Errno.Invalid, error);
        }

        var before = options.Current;
        options.Override(name, value);
        remark = DescribeChange(name, before, options.Current);
        return (0, "");
    }

    // As in Ceph, nothing is printed for a log level or for an unchanged value.
    private static string DescribeChange(string name, ConfigSnapshot before, ConfigSnapshot now) =>
        now.Schema.Find(name)?.Type == ConfigOption.DebugType || before.Find(name) == now.Find(name) ? ""
        : $"{name} = '{now.Find(name)}' "
            + (now.Obeyed.Find(name) is { Use: OptionUse.Runtime } ? "" : "(not observed, change may require restart) ");

    /// <param name="reason">The cause, which Ceph does not print.</param>
    private static CommandResult Refuse(int errno, string what, string reason = "")
    {
        var error = errno switch
        {
            Errno.PermissionDenied => "Operation not permitted",
            Errno.NotFound => "No such file or directory",
            Errno.OutOfRange => "Numerical result out of range",
            _ => "Invalid argument",
        };
        return CommandResult.Failure(errno, $"{what}: ({errno}) {error}{(reason.Length > 0 ? $" ({reason})" : "")}");
    }

    private static CommandResult Reply(CommandCall call, Action<Utf8JsonWriter> write, string status = "") => new(
        0,
        call.JsonAnyway(json =>
        {
            json.WriteStartObject();
            write(json);
            json.WriteEndObject();
        }),
        status);

    private static void WriteUnder(Utf8JsonWriter json, string name, JsonElement value)
    {
        json.WritePropertyName(name);
        value.WriteTo(json);
    }
}
