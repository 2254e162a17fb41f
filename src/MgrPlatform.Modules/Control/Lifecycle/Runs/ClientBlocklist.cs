using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>Adds the clients of a run that has exited to the OSD map's blocklist. An MDS then closes their sessions too.</summary>
internal static class ClientBlocklist
{
    /// <summary>Ceph's default, and far longer than a session or a request can outlive its process.</summary>
    public const int ExpirySeconds = 3600;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    /// <summary>Whether a command does no more than one of this class.</summary>
    public static bool IsOwn(JsonObject command) =>
        command["addr"]?.ToString() is { } address && IsOneClient(address) && JsonNode.DeepEquals(command, CommandFor(address));

    /// <summary>Retries until the monitors have committed or refused each entry.</summary>
    /// <returns>The first refusal, or null.</returns>
    public static async Task<CommandResult?> AddAsync(
        IEnumerable<ModuleClient> clients, IModuleBackend backend, TimeProvider time, CancellationToken cancellationToken)
    {
        var addresses = clients.SelectMany(static client => client.SplitAddresses()).Where(IsOneClient).Distinct();

        // All at once, so that they share their OSD map epochs.
        var results = await Task.WhenAll(addresses.Select(SendAsync));
        return Array.Find(results, static result => !result.IsSuccess);

        async Task<CommandResult> SendAsync(string address)
        {
            while (true)
            {
                var result = await backend.SendCommandAsync(new CommandTarget("mon", ""), CommandFor(address), default, cancellationToken);
                if (result.IsSuccess || -result.Code is Errno.AccessDenied or Errno.PermissionDenied or Errno.Invalid or Errno.NotSupported)
                {
                    return result;
                }

                await Task.Delay(RetryDelay, time, cancellationToken);
            }
        }
    }

    /// <summary>An entry without a nonce would block every client on the manager's host.</summary>
    private static bool IsOneClient(string address) =>
        address.Split('/') is [_, var text] && uint.TryParse(text, CultureInfo.InvariantCulture, out var nonce) && nonce != 0;

    private static JsonObject CommandFor(string address) => new()
    {
        ["prefix"] = "osd blocklist",
        ["blocklistop"] = "add",
        ["addr"] = address,
        ["expire"] = JsonNode.Parse($"{ExpirySeconds}.0"), // Ceph refuses an integer.
    };
}
