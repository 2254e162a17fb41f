using System.Collections.Immutable;
using System.Text;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Manager.Backend;

/// <summary>The settings, taken from the manager's own, with which a module's librados authenticates as this manager.</summary>
internal static class RadosLogins
{
    // The command line or the environment may override these, but librados reads only the file.
    // The Python runner has its own default for the number of threads, which must not replace the operator's value.
    private static readonly string[] ExplicitOptions =
        ["mon_host", "mon_host_override", "mon_dns_srv_name", "mgr_data", "keyfile", "ms_async_op_threads"];

    private static readonly string[] ConnectionOptions = ["ms_client_mode", "ms_mon_client_mode", "ms_bind_ipv4", "ms_bind_ipv6"];

    public static RadosLogin Of(CephConfiguration configuration)
    {
        var options = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var name in ExplicitOptions.Where(name => configuration.Snapshot.FindSetting(name) is not null))
        {
            options[name] = configuration.Find(name)!;
        }

        // A module's working directory is another one.
        options["keyring"] = string.Join(
            ',',
            configuration.Get("keyring", "")
                .Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Select(Path.GetFullPath));
        if (options.TryGetValue("keyfile", out var keyFile) && keyFile.Length > 0)
        {
            options["keyfile"] = Path.GetFullPath(keyFile);
        }

        return new RadosLogin(
            configuration.Name.ToString(),
            configuration.Cluster,
            configuration.Path.Length > 0 ? Path.GetFullPath(configuration.Path) : null,
            options.ToImmutable())
        {
            ConfigurationContent = Encoding.UTF8.GetBytes(configuration.FileText),
            ConnectionOptions = ConnectionOptions.Where(configuration.IsSet)
                .ToImmutableSortedDictionary(static name => name, name => configuration.Get(name, ""), StringComparer.Ordinal),
        };
    }
}
