using System.Globalization;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Manager.Commands;

namespace MgrPlatform.Manager.Tell;

/// <summary><c>perf dump</c> and <c>perf schema</c>, in the form of Ceph's daemons.</summary>
internal static class PerfTellCommands
{
    public static CommandResult Dump(CommandCall call, IReadOnlyList<CounterGroup> groups) => Write(
        call, groups, call.Arguments.Find("logger"), call.Arguments.Find("counter"), static (json, counter) =>
        {
            switch (counter.Kind)
            {
                case CounterKind.Latency:
                    json.WriteStartObject();
                    json.WriteNumber("avgcount", counter.Events);
                    json.WritePropertyName("sum");
                    Seconds(json, counter.Value);
                    json.WritePropertyName("avgtime");
                    Seconds(json, counter.Events == 0 ? 0 : counter.Value / counter.Events);
                    json.WriteEndObject();
                    break;
                case CounterKind.Time:
                    Seconds(json, counter.Value);
                    break;
                default:
                    json.WriteNumberValue((long)counter.Value);
                    break;
            }
        });

    public static CommandResult Schema(CommandCall call, IReadOnlyList<CounterGroup> groups) => Write(
        call, groups, null, null, static (json, counter) =>
        {
            json.WriteStartObject();
            json.WriteNumber("type", (int)counter.Kind);
            json.WriteString("metric_type", counter.Kind == CounterKind.Count ? "counter" : "gauge");
            json.WriteString("value_type", counter.Kind switch
            {
                CounterKind.Latency => "real-integer-pair",
                CounterKind.Time => "real",
                _ => "integer",
            });
            json.WriteString("description", counter.Description);
            json.WriteString("nick", counter.Nick);
            json.WriteNumber("priority", counter.Priority);
            json.WriteString("units", counter.IsBytes ? "bytes" : "none");
            json.WriteEndObject();
        });

    public static CommandResult WithLabels(CommandCall call, CommandResult counters) =>
        new(0, call.JsonAnyway(json => LabelledCounters.Write(json, counters.Output)), "");

    private static CommandResult Write(
        CommandCall call, IReadOnlyList<CounterGroup> groups, string? group, string? name, Action<Utf8JsonWriter, BuiltInCounter> write) =>
        new(0, call.JsonAnyway(json =>
        {
            json.WriteStartObject();
            foreach (var one in groups.Where(one => group is null || one.Name == group))
            {
                json.WriteStartObject(one.Name);
                foreach (var counter in one.Counters.Where(counter => name is null || counter.Name == name))
                {
                    json.WritePropertyName(counter.Name);
                    write(json, counter);
                }

                json.WriteEndObject();
            }

            json.WriteEndObject();
        }), "");

    private static void Seconds(Utf8JsonWriter json, double value) =>
        json.WriteRawValue(value.ToString("F9", CultureInfo.InvariantCulture));
}
