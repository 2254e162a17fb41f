using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Services.CallParameters;

namespace MgrPlatform.Modules.Services;

/// <summary>The calls by which a run reports to operators: health checks, progress and the cluster log.</summary>
internal sealed class ReportCalls(HostContext context, CapabilityGuard guard, Plugin plugin, int run, SecretMask secrets)
{
    private const int MostChecks = 100;
    private const int MostDetails = 1000;

    public Action<Utf8JsonWriter>? SetHealthChecks(JsonElement parameters)
    {
        if (!plugin.Capabilities.Health)
        {
            throw guard.Deny("raise health checks", "\"health\": true");
        }

        var checks = ImmutableSortedDictionary.CreateBuilder<string, HealthCheck>(StringComparer.Ordinal);
        var advice = ImmutableSortedDictionary.CreateBuilder<string, HealthAdvice>(StringComparer.Ordinal);
        foreach (var check in parameters.GetProperty("checks").EnumerateObject().Take(MostChecks))
        {
            if (check.Name.Length is 0 or > LongestName)
            {
                throw new ModuleCallException(-Errno.Invalid, $"a health check code must have 1 to {LongestName} characters");
            }

            var body = check.Value;
            var details = body.TryGetProperty("detail", out var given) && given.ValueKind == JsonValueKind.Array
                ? given.EnumerateArray().Where(line => line.ValueKind == JsonValueKind.String).Take(MostDetails)
                    .Select(line => Lines(secrets.Apply(line.GetString()!))).ToImmutableArray()
                : [];
            var severity = OptionalText(body, "severity") switch
            {
                "error" => HealthSeverity.Error,
                "warning" or null => HealthSeverity.Warning,
                var other => throw new ModuleCallException(
                    -Errno.Invalid, $"{check.Name}: severity '{other}' is not one of warning, error"),
            };
            var count = Number(body, "count");
            var summary = Line(secrets.Apply(OptionalText(body, "summary") ?? check.Name));
            checks[Line(check.Name)] = new HealthCheck(severity, summary, count > 0 ? count : Math.Max(1, details.Length), details);
            var (explanation, remedy) = (Advice(body, "explanation"), Advice(body, "remedy"));
            if (explanation.Length > 0 || remedy.Length > 0)
            {
                advice[Line(check.Name)] = new HealthAdvice(explanation, remedy);
            }
        }

        var isTruncated = HealthBudget.Truncate(checks) || parameters.GetProperty("checks").GetPropertyCount() > MostChecks;
        var excess = isTruncated ? $"{MostChecks} health checks with {HealthBudget.MaxBytes >> 10} KiB of details" : null;
        context.Told.SetHealthChecks(plugin.Name, run, checks.ToImmutable(), advice.ToImmutable(), excess);
        return null;
    }

    private string Advice(JsonElement check, string name) =>
        ControlCharacters.ReplaceKeepingLines(Cut(secrets.Apply(OptionalText(check, name) ?? ""))).Trim();

    public Action<Utf8JsonWriter>? UpdateProgress(JsonElement parameters)
    {
        RequireProgress();
        var fraction = parameters.TryGetProperty("fraction", out var value) && value.ValueKind == JsonValueKind.Number
            ? value.GetDouble()
            : 0;
        var id = Line(Text(parameters, "id"));
        var message = Line(secrets.Apply(OptionalText(parameters, "message") ?? ""));
        context.Told.UpdateProgress(
            run, new ProgressEvent(plugin.Name, id, message, Math.Clamp(fraction, 0, 1), Flag(parameters, "add_to_ceph_s")));
        return null;
    }

    public Action<Utf8JsonWriter>? CompleteProgress(JsonElement parameters)
    {
        RequireProgress();
        context.Told.CompleteProgress(plugin.Name, Line(Text(parameters, "id")));
        return null;
    }

    public Action<Utf8JsonWriter>? ClearProgress()
    {
        RequireProgress();
        context.Told.ClearProgress(plugin.Name);
        return null;
    }

    private void RequireProgress()
    {
        if (!plugin.Capabilities.Progress)
        {
            throw guard.Deny("report progress", "\"progress\": true");
        }
    }

    /// <summary>Above the rate limit the response is delayed. That slows the module down, and loses none of its audit records.</summary>
    public async Task<Action<Utf8JsonWriter>?> WriteClusterLogAsync(
        JsonElement parameters, ClusterLogBudget budget, CancellationToken cancellationToken)
    {
        if (!plugin.Capabilities.ClusterLog)
        {
            throw guard.Deny("write to the cluster log", "\"cluster_log\": true");
        }

        var level = OptionalText(parameters, "level") ?? "info";
        if (level is not ("debug" or "info" or "sec" or "warning" or "error"))
        {
            throw new ModuleCallException(-Errno.Invalid, $"level '{Cut(level)}' is not one of debug, info, sec, warning, error");
        }

        var channel = OptionalText(parameters, "channel") ?? "cluster";
        if (channel.Length is 0 or > LongestName)
        {
            throw new ModuleCallException(-Errno.Invalid, $"a channel name must have 1 to {LongestName} characters");
        }

        // The name keeps a line from passing as another sender's. A module without a manifest has the manager's key and could send
        // any line itself, and Ceph's tests expect its lines unchanged.
        var message = Lines(secrets.Apply(Text(parameters, "message")));
        var name = $"{plugin.Name}: ";
        if (!plugin.IsCephPlugin && !message.StartsWith(name, StringComparison.Ordinal))
        {
            message = name + message;
        }

        var delay = budget.WriteThrottled(context.Backend, new ClusterLogEntry(Line(channel), level, message))
            ?? throw new ModuleCallException(-Errno.TryAgain, "the cluster log rate limit is exceeded; wait for earlier calls to return");
        await Task.Delay(delay, context.Time, cancellationToken);
        return null;
    }
}
