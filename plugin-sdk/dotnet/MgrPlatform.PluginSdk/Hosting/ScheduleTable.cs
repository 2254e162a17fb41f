using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The methods of a module that are schedules. The host validates intervals and cron expressions, and keeps the time.</summary>
internal sealed class ScheduleTable
{
    private readonly Dictionary<string, MethodCall> _calls = new(StringComparer.Ordinal);
    private readonly JsonArray _declarations = [];

    public ScheduleTable(Type type, OptionTable options, DeclarationErrors errors)
    {
        foreach (var method in type.GetMethods(MethodCall.AllMethods))
        {
            if (method.GetCustomAttribute<ScheduleAttribute>() is { } schedule)
            {
                errors.Collect(() => Add(method, schedule, options));
            }
        }
    }

    public JsonNode Declarations() => _declarations.DeepClone();

    public async Task RunAsync(MgrModule module, JsonElement parameters, CancellationToken cancellationToken)
    {
        var run = new ScheduleRun(
            Replies.Text(parameters, "name") ?? "",
            Replies.Time(parameters, "due") ?? module.Host.Time.GetUtcNow(),
            Replies.Time(parameters, "previous"),
            Replies.Text(parameters, "trigger") == "manual");
        var call = _calls.GetValueOrDefault(run.Name)
            ?? throw new ModuleCallException(-ErrorCode.NotFound, $"the module has no schedule '{run.Name}'");
        await call.InvokeAsync(module, null, [], run, cancellationToken).ConfigureAwait(false);
    }

    private void Add(MethodInfo method, ScheduleAttribute schedule, OptionTable options)
    {
        var name = schedule.Name ?? SnakeCase.OfMethod(method.Name);
        var call = new MethodCall(method, typeof(ScheduleRun));
        call.RequireAwaitable();
        if (call.Arguments.Any(static argument => !argument.IsInjected))
        {
            throw call.Invalid("is a schedule, so its only parameters can be a ScheduleRun and a CancellationToken.");
        }

        if (!_calls.TryAdd(name, call))
        {
            throw call.Invalid($"is a second schedule named '{name}'; rename one.");
        }

        var declaration = new JsonObject { ["name"] = name, ["desc"] = schedule.Description };
        switch (schedule)
        {
            case { Every: { } every, EveryOption: null, Cron: null }:
                declaration["every"] = every;
                break;
            case { Every: null, EveryOption: { } option, Cron: null }:
                declaration["every_option"] = options.FindName(option)
                    ?? throw call.Invalid($"takes its interval from '{option}', which is not a property with [ModuleOption].");
                break;
            case { Every: null, EveryOption: null, Cron: { } cron }:
                declaration["cron"] = cron;
                break;
            default:
                throw call.Invalid("is a schedule and needs exactly one of Every, EveryOption and Cron.");
        }

        if (schedule.TimeZone is { } zone)
        {
            declaration["timezone"] = schedule.Cron is not null ? zone : throw call.Invalid("has a TimeZone, which applies only to Cron.");
        }

        if (schedule.TimeoutSeconds != 0)
        {
            declaration["timeout_s"] = double.IsFinite(schedule.TimeoutSeconds) && schedule.TimeoutSeconds > 0
                ? schedule.TimeoutSeconds
                : throw call.Invalid("needs a positive TimeoutSeconds.");
        }

        _declarations.Add(declaration);
    }
}
