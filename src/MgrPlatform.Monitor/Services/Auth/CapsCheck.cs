using System.Runtime.CompilerServices;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>
/// Validates caps before they are stored. A daemon grants nothing for caps that it cannot parse, and the user would get no error.
/// </summary>
internal static class CapsCheck
{
    // Caches each entity's errors, because the health check examines all entities at every auth commit.
    private static readonly ConditionalWeakTable<EntityAuth, string[]> Cache = [];

    /// <exception cref="CommandException">Some caps are invalid. The message is the same as Ceph's.</exception>
    public static void Check(IReadOnlyDictionary<string, string> caps)
    {
        foreach (var (service, text) in caps)
        {
            if (FindError(service, text) is { } error)
            {
                throw new CommandException(Errno.Invalid, error);
            }
        }
    }

    /// <summary>Validates caps from a keyring file, where empty text is valid and grants nothing.</summary>
    public static void CheckFile(IReadOnlyDictionary<string, string> caps) =>
        Check(caps.Where(static cap => cap.Value.Length > 0).ToDictionary());

    public static IEnumerable<string> FindErrors(KeyValuePair<EntityName, EntityAuth> entity) => Cache
        .GetValue(entity.Value, static auth =>
            [.. auth.Caps.Where(static cap => cap.Value.Length > 0).Select(static cap => FindError(cap.Key, cap.Value)).OfType<string>()])
        .Select(error => $"{entity.Key} {error}");

    private static string? FindError(string service, string text)
    {
        var rest = text;
        switch (service)
        {
            case "mon":
                return MonCapsText.TryParse(text, out rest) ? null
                    : Failed(service, $", stopped at {(text.Length == 0 ? "end of" : $"'{rest}' of")} '{text}'");
            case "mgr":
                return MgrCaps.FindError(text) is { } error ? Failed(service, error) : null;
            case "osd" or "mds":
                return (service == "osd" ? OsdCaps.TryParse(text, out rest) : MdsCaps.TryParse(text, out rest)) ? null
                    : Failed(service, $", stopped at '{rest}' of '{text}'");
            default:
                return $"unknown cap type '{service}'";
        }
    }

    private static string Failed(string service, string how) => $"{service} capability parse failed{how}";
}
