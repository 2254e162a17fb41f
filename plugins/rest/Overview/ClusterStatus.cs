using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Overview;

/// <summary>
/// The status that <c>ceph -s</c> shows. The manager's copy of health is seconds old, so this queries the monitors. Each query adds a
/// line to their audit log, so it is repeated only after a change or every few seconds, however many pages are open.
/// </summary>
internal sealed class ClusterStatus
{
    private const string MonitorsUnreachable = "MGR_MONITORS_UNREACHABLE";

    /// <summary>The console asks every 5 s and discards a status after 15 s, which leaves the monitors at least 3 s to reply.</summary>
    private static readonly TimeSpan MaxReplyAge = TimeSpan.FromSeconds(7);

    private readonly Lock _lock = new();
    private Task<JsonElement[]>? _replies;
    private long _askedAt;

    public void Note(ModuleNotification notification)
    {
        if (notification.Type is NotifyType.OsdMap or NotifyType.MonMap or NotifyType.FsMap or NotifyType.Health)
        {
            lock (_lock)
            {
                _replies = null;
            }
        }
    }

    public async Task<JsonObject> ReadAsync(ClusterView cluster, TimeProvider time, CancellationToken cancellationToken)
    {
        await RequireMonitorsAsync(cluster, cancellationToken);
        var (query, askedAt) = Ask(cluster, time);
        var replies = await cluster.WaitForMonitorsAsync(query.WaitAsync, cancellationToken);
        var (status, health) = (JsonObject.Create(replies[0])!, JsonObject.Create(replies[1])!);
        var features = await ModuleFeatures.ReadAsync(cluster, cancellationToken);
        foreach (var (code, check) in health["checks"] as JsonObject ?? [])
        {
            AddAdvice(code, check!, features);
        }

        status["health"] = health;
        status["pgmap"] = JsonObject.Create(await cluster.GetAsync("pg_status", cancellationToken));
        status["active_manager"] = (await cluster.GetAsync("mgr_map", cancellationToken)).GetProperty("active_name").GetString();
        status["age_s"] = Math.Round(time.GetElapsedTime(askedAt).TotalSeconds, 1);
        return status;
    }

    /// <summary>A module cannot replace the advice for a check of Ceph's, and its remedy is never offered as a command to copy.</summary>
    private static void AddAdvice(string code, JsonNode check, ModuleFeatures features)
    {
        var subject = (check["detail"] as JsonArray)?.FirstOrDefault()?["message"] ?? check["summary"]?["message"];
        var (explanation, command) = HealthAdvice.For(code, $"{subject}");
        (check["explanation"], check["command"]) = (explanation, command);
        if (explanation.Length == 0 && features.AdviceFor(code) is { } own)
        {
            (check["explanation"], check["remedy"], check["module"]) = (own.Explanation, own.Remedy, own.Module);
        }
    }

    /// <summary>Only the manager's own copy of the health report can have this check, because the monitors cannot be asked.</summary>
    private static async Task RequireMonitorsAsync(ClusterView cluster, CancellationToken cancellationToken)
    {
        if (await cluster.FindAsync("health", cancellationToken) is { } health
            && JsonObject.Create(health)?["checks"]?[MonitorsUnreachable] is { } check)
        {
            var (explanation, command) = HealthAdvice.For(MonitorsUnreachable, "");
            throw new ProblemException(
                StatusCodes.Status503ServiceUnavailable, $"{MonitorsUnreachable}: {check["summary"]?["message"]}. {explanation} {command}");
        }
    }

    private (Task<JsonElement[]> Replies, long AskedAt) Ask(ClusterView cluster, TimeProvider time)
    {
        lock (_lock)
        {
            if (_replies is null or { IsFaulted: true } || (_replies.IsCompleted && time.GetElapsedTime(_askedAt) > MaxReplyAge))
            {
                _askedAt = time.GetTimestamp();
                _replies = Task.WhenAll(
                    cluster.AskAsync("status", CancellationToken.None),
                    cluster.AskAsync(
                        CephTarget.Mon, new JsonObject { ["prefix"] = "health", ["detail"] = "detail" }, CancellationToken.None));
            }

            return (_replies, _askedAt);
        }
    }
}
