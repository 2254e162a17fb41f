using MgrPlatform.Commands;
using MgrPlatform.Monitor.Caps;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>
/// Whether capabilities are some: a text that a daemon cannot read gives its owner nothing there, and nobody would tell him. Pure.
/// </summary>
internal static class CapsCheck
{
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
