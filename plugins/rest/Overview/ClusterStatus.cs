using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Overview;

/// <summary>
/// What <c>ceph -s</c> says. The manager's own copy of health is seconds old, so the monitors are asked; but only after a change, however
/// many pages are open: each question is a line in their audit log.
/// </summary>
internal sealed class ClusterStatus
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan OldestAnswer = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private Task<JsonElement[]>? _answers;
    private long _askedAt;

    public void Note(ModuleNotification notification)
    {
        if (notification.Type is NotifyType.OsdMap or NotifyType.MonMap or NotifyType.FsMap or NotifyType.Health)
        {
            lock (_lock)
            {
                _answers = null;
            }
        }
    }

    public async Task<JsonObject> ReadAsync(ClusterView cluster, TimeProvider time, CancellationToken cancellationToken)
    {
        JsonElement[] answers;
        try
        {
            answers = await Ask(cluster, time).WaitAsync(Patience, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new ProblemException(StatusCodes.Status503ServiceUnavailable, "the monitors do not answer; have they lost their quorum?");
        }

        var (status, health) = (JsonObject.Create(answers[0])!, JsonObject.Create(answers[1])!);
        foreach (var (code, check) in health["checks"] as JsonObject ?? [])
        {
            (check!["explanation"], check["command"]) = HealthAdvice.For(
                code, $"{(check["detail"] as JsonArray)?.FirstOrDefault()?["message"]}");
        }

        status["health"] = health;
        status["pgmap"] = JsonObject.Create(await cluster.GetAsync("pg_status", cancellationToken));
        status["active_manager"] = (await cluster.GetAsync("mgr_map", cancellationToken)).GetProperty("active_name").GetString();
        return status;
    }

    private Task<JsonElement[]> Ask(ClusterView cluster, TimeProvider time)
    {
        lock (_lock)
        {
            if (_answers is null or { IsFaulted: true } || (_answers.IsCompleted && time.GetElapsedTime(_askedAt) > OldestAnswer))
            {
                _askedAt = time.GetTimestamp();
                _answers = Task.WhenAll(
                    cluster.AskAsync("status", CancellationToken.None),
                    cluster.AskAsync(
                        CephTarget.Mon, new JsonObject { ["prefix"] = "health", ["detail"] = "detail" }, CancellationToken.None));
            }

            return _answers;
        }
    }
}
