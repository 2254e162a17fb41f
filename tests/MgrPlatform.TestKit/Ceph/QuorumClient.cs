using System.Text.Json;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.TestKit.Ceph;

/// <summary>A client with a session of its own, which it keeps through whatever happens to the monitors.</summary>
public sealed class QuorumClient(ClusterClient client) : IAsyncDisposable
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(2);

    public ClusterClient Client => client;

    /// <param name="configure">Changes the options that the configuration file gives.</param>
    public static async Task<QuorumClient> ConnectAsync(string conf, Func<MonitorClientOptions, MonitorClientOptions> configure)
    {
        var configuration = CephConfiguration.Load(new CephConfigurationSource { Path = conf });
        var options = configure(await MonitorClientOptions.FromAsync(configuration, CancellationToken.None));
        return new QuorumClient(await ClusterClient.ConnectAsync(
            options, CommandTimeout, null, TimeProvider.System, NullLoggerFactory.Instance, CancellationToken.None));
    }

    /// <summary>A command whose arguments are named in pairs.</summary>
    public async Task<(int Code, string Text)> AskAsync(string prefix, CancellationToken cancellationToken, params string[] arguments)
    {
        var command = new Dictionary<string, string> { ["prefix"] = prefix, ["format"] = "json" };
        for (var i = 0; i < arguments.Length; i += 2)
        {
            command[arguments[i]] = arguments[i + 1];
        }

        var result = await client.Monitors.CommandAsync(JsonSerializer.Serialize(command), default, CommandTimeout, cancellationToken);
        return (result.Code, result.Code == 0 ? result.OutputText : result.Status);
    }

    public Task<(int Code, string Text)> SetAsync(string key, string value, CancellationToken cancellationToken) =>
        AskAsync("config-key set", cancellationToken, "key", key, "val", value);

    public Task<(int Code, string Text)> GetAsync(string key, CancellationToken cancellationToken) =>
        AskAsync("config-key get", cancellationToken, "key", key);

    /// <summary>A command that must succeed.</summary>
    public async Task<string> DoAsync(string prefix, params string[] arguments)
    {
        var (code, text) = await AskAsync(prefix, CancellationToken.None, arguments);
        return code == 0 ? text : throw new InvalidOperationException($"{prefix}: {code} {text}");
    }

    /// <summary>A command that must succeed, given as an object with its JSON fields.</summary>
    public async Task<string> RunAsync(object command)
    {
        var json = JsonSerializer.Serialize(command);
        var result = await client.Monitors.CommandAsync(json, default, CommandTimeout, CancellationToken.None);
        return result.IsSuccess ? result.OutputText : throw new InvalidOperationException($"{json}: {result.Code} {result.Status}");
    }

    /// <summary>The names of the monitors in the quorum; none if the command fails.</summary>
    public async Task<string[]> QuorumAsync()
    {
        var (code, text) = await AskAsync("quorum_status", CancellationToken.None);
        return code == 0 ? JsonElement.Parse(text).GetProperty("quorum_names").Deserialize<string[]>()! : [];
    }

    public ValueTask DisposeAsync() => client.DisposeAsync();
}
