using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Client.Monitors;

/// <summary>Builds the error message that explains why the monitors rejected the client and what to do.</summary>
internal static class MonitorRefusal
{
    public static string Explain(MonitorClientOptions options, CloseReason refusal)
    {
        if (options.NoKey is { } noKey)
        {
            return $"the cluster requires cephx, but there is {noKey}";
        }

        if (refusal.BadMethod is { Result: -Errno.NotSupported } badMethod)
        {
            var methods = badMethod.AllowedMethods.Select(static method => (AuthMethod)method).ToArray();
            if (!options.Methods.Intersect(methods).Any())
            {
                return $"the cluster accepts the auth methods [{List(methods)}], but the configuration allows only "
                    + $"[{List(options.Methods)}]: see auth_client_required and auth_cluster_required";
            }

            var modes = badMethod.AllowedModes.Select(static mode => (ConnectionMode)mode);
            return $"the cluster accepts the connection modes [{List(modes)}], but the configuration allows only "
                + $"[{List(options.MonitorModes)}]: see ms_mon_client_mode and ms_mon_cluster_mode";
        }

        return $"authentication failed for {options.Name}: {refusal.Text}";
    }

    private static string List<T>(IEnumerable<T> words)
        where T : struct, Enum => string.Join(' ', words).ToLowerInvariant();
}
