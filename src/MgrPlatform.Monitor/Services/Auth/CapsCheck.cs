using System.Runtime.CompilerServices;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>
/// Whether capabilities are some: a text that a daemon cannot read gives its owner nothing there, and nobody would tell him. Pure.
/// </summary>
internal static class CapsCheck
{
    // Health looks at every entity with each change of one.
    private static readonly ConditionalWeakTable<EntityAuth, string[]> Known = [];

    /// <exception cref="CommandException">In Ceph's words.</exception>
    public static void Check(IReadOnlyDictionary<string, string> caps)
    {
        foreach (var (service, text) in caps)
        {
            if (Fault(service, text) is { } fault)
            {
                throw new CommandException(Errno.Invalid, fault);
            }
        }
    }

    /// <summary>In a keyring an empty text stands for no rights.</summary>
    public static void CheckFile(IReadOnlyDictionary<string, string> caps) =>
        Check(caps.Where(static cap => cap.Value.Length > 0).ToDictionary());

    public static IEnumerable<string> Faults(KeyValuePair<EntityName, EntityAuth> entity) => Known
        .GetValue(entity.Value, static auth =>
            [.. auth.Caps.Where(static cap => cap.Value.Length > 0).Select(static cap => Fault(cap.Key, cap.Value)).OfType<string>()])
        .Select(fault => $"{entity.Key} {fault}");

    private static string? Fault(string service, string text)
    {
        var rest = text;
        switch (service)
        {
            case "mon":
                return MonCapsText.TryParse(text, out rest) ? null
                    : Failed(service, $", stopped at {(text.Length == 0 ? "end of" : $"'{rest}' of")} '{text}'");
            case "mgr":
                return MgrCaps.Fault(text) is { } fault ? Failed(service, fault) : null;
            case "osd" or "mds":
                return (service == "osd" ? OsdCaps.TryParse(text, out rest) : MdsCaps.TryParse(text, out rest)) ? null
                    : Failed(service, $", stopped at '{rest}' of '{text}'");
            default:
                return $"unknown cap type '{service}'";
        }
    }

    private static string Failed(string service, string how) => $"{service} capability parse failed{how}";
}
