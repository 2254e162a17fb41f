using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>The calls by which a run reports to operators: health checks, progress and the cluster log.</summary>
internal sealed class ReportCalls(HostEnvironment env, ModuleDirectory modules, RunReports reports, HealthKeeper health) : IHostFeature
{
    private const int MaxChecks = 100;
    private const int MaxDetails = 1000;

    public void Register(FeatureRegistry registry)
    {
        registry.Calls.Add("set_health_checks", CallEffect.Report, Needs.Health, SetHealthChecks);
        registry.Calls.Add("progress_update", CallEffect.Report, Needs.Progress, UpdateProgress);
        registry.Calls.Add("progress_complete", CallEffect.Report, Needs.Progress, CompleteProgress);
        registry.Calls.Add("progress_clear", CallEffect.Report, Needs.Progress, (caller, _) => ClearProgress(caller));
        registry.Calls.Add("cluster_log", CallEffect.Report, Needs.ClusterLog, WriteClusterLogAsync);
        registry.Calls.Add("set_uri", CallEffect.Report, Needs.Nothing, SetUri);
        registry.RunEnded += reports.Forget;
        registry.AddCheck(CheckKind.Limit, () =>
            from agent in modules.All
            from limit in health.ExceededLimitsOf(agent.Name).Concat(reports.ExceededLimitsOf(agent.Name))
            select $"Module '{agent.Name}' exceeds its limit of {limit}; the rest is not shown");
    }

    private Action<Utf8JsonWriter>? SetHealthChecks(ModuleCalls caller, JsonElement parameters)
    {
        var checks = ImmutableSortedDictionary.CreateBuilder<string, HealthCheck>(StringComparer.Ordinal);
        var advice = ImmutableSortedDictionary.CreateBuilder<string, HealthAdvice>(StringComparer.Ordinal);
        foreach (var check in Required(parameters, "checks").EnumerateObject().Take(MaxChecks))
        {
            if (check.Name.Length is 0 or > MaxNameLength)
            {
                throw new ModuleCallException(-Errno.Invalid, $"a health check code must have 1 to {MaxNameLength} characters");
            }

            var body = check.Value;
            var details = body.TryGetProperty("detail", out var given) && given.ValueKind == JsonValueKind.Array
                ? given.EnumerateArray().Where(line => line.ValueKind == JsonValueKind.String).Take(MaxDetails)
                    .Select(line => Lines(caller.Agent.ForOperator(line.GetString()!))).ToImmutableArray()
                : [];
            var severity = OptionalText(body, "severity") switch
            {
                "error" => HealthSeverity.Error,
                "warning" or null => HealthSeverity.Warning,
                var other => throw new ModuleCallException(
                    -Errno.Invalid, $"{check.Name}: severity '{other}' is not one of warning, error"),
            };
            var count = Number(body, "count");
            var summary = Line(caller.Agent.ForOperator(OptionalText(body, "summary") ?? check.Name));
            checks[Line(check.Name)] = new HealthCheck(severity, summary, count > 0 ? count : Math.Max(1, details.Length), details);
            var (explanation, remedy) = (Advice(caller, body, "explanation"), Advice(caller, body, "remedy"));
            if (explanation.Length > 0 || remedy.Length > 0)
            {
                advice[Line(check.Name)] = new HealthAdvice(explanation, remedy);
            }
        }

        var isTruncated = HealthBudget.Truncate(checks) || Required(parameters, "checks").GetPropertyCount() > MaxChecks;
        var excess = isTruncated ? $"{MaxChecks} health checks with {HealthBudget.MaxBytes >> 10} KiB of details" : null;
        health.Set(caller, checks, advice, excess);
        return null;
    }

    private static string Advice(ModuleCalls caller, JsonElement check, string name) =>
        ControlCharacters.ReplaceKeepingLines(Cut(caller.Agent.ForOperator(OptionalText(check, name) ?? ""))).Trim();

    private Action<Utf8JsonWriter>? UpdateProgress(ModuleCalls caller, JsonElement parameters)
    {
        var fraction = parameters.TryGetProperty("fraction", out var value) && value.ValueKind == JsonValueKind.Number
            ? value.GetDouble()
            : 0;
        var id = Line(Text(parameters, "id"));
        var (message, bar) = SplitBar(caller.Agent.Secrets.Apply(OptionalText(parameters, "message") ?? ""));
        var progress = new ProgressEvent(caller.Plugin.Name, id, message, Math.Clamp(fraction, 0, 1), Flag(parameters, "add_to_ceph_s"));
        reports.UpdateProgress(caller.Run, progress with { Bar = bar });
        return null;
    }

    /// <summary>ceph-mgr's API has one text for both, with the bar on its second line.</summary>
    private static (string Message, string? Bar) SplitBar(string text) =>
        Cut(text).Split('\n', 2, StringSplitOptions.TrimEntries) is [var title, ['[', '=' or '.', ..] bar]
            ? (Line(title), Line(bar))
            : (Line(text), null);

    private Action<Utf8JsonWriter>? CompleteProgress(ModuleCalls caller, JsonElement parameters)
    {
        reports.CompleteProgress(caller.Plugin.Name, Line(Text(parameters, "id")));
        return null;
    }

    private Action<Utf8JsonWriter>? ClearProgress(ModuleCalls caller)
    {
        reports.ClearProgress(caller.Plugin.Name);
        return null;
    }

    /// <summary>Above the rate limit the response is delayed. That slows the module down, and loses none of its audit records.</summary>
    private async Task<Action<Utf8JsonWriter>?> WriteClusterLogAsync(
        ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var level = OptionalText(parameters, "level") ?? "info";
        if (level is not ("debug" or "info" or "sec" or "warning" or "error"))
        {
            throw new ModuleCallException(-Errno.Invalid, $"level '{Cut(level)}' is not one of debug, info, sec, warning, error");
        }

        var channel = OptionalText(parameters, "channel") ?? "cluster";
        if (channel.Length is 0 or > MaxNameLength)
        {
            throw new ModuleCallException(-Errno.Invalid, $"a channel name must have 1 to {MaxNameLength} characters");
        }

        // The name keeps a line from passing as another sender's. A module without a manifest has the manager's key and could send
        // any line itself, and Ceph's tests expect its lines unchanged.
        var message = Lines(caller.Agent.Secrets.Apply(Text(parameters, "message")));
        var name = $"{caller.Plugin.Name}: ";
        if (!caller.Plugin.IsCephPlugin && !message.StartsWith(name, StringComparison.Ordinal))
        {
            message = name + message;
        }

        var delay = caller.Agent.Log.Cluster.WriteThrottled(env.Backend, new ClusterLogEntry(Line(channel), level, message))
            ?? throw new ModuleCallException(-Errno.TryAgain, "the cluster log rate limit is exceeded; wait for earlier calls to return");
        await Task.Delay(delay, env.Time, cancellationToken);
        return null;
    }

    private Action<Utf8JsonWriter>? SetUri(ModuleCalls caller, JsonElement parameters)
    {
        var uri = OptionalText(parameters, "uri");
        if (uri?.Length > MaxMessageLength)
        {
            throw new ModuleCallException(-Errno.TooLong, $"a URI may have at most {MaxMessageLength} characters");
        }

        var name = OptionalText(parameters, "name") ?? caller.Agent.Name;
        if (name != caller.Agent.Name && (!ManifestReader.NamePattern().IsMatch(name) || modules.Find(name) is not null))
        {
            throw new ModuleCallException(
                -Errno.Invalid, "a service name must be lowercase letters, digits and _, and not another module's name");
        }

        reports.SetUri(caller.Agent.Name, caller.Run, name, uri is null ? null : Line(caller.Agent.Secrets.Apply(uri)));
        return null;
    }
}
