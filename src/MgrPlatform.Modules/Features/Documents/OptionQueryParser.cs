using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>Reads a document name such as <c>daemon_options mon:mon_osd_down_out_interval osd:osd_max_scrubs osd.3</c>.</summary>
internal static class OptionQueryParser
{
    public const string Document = "daemon_options";

    private const int MaxArguments = 64;

    /// <returns>Null for the name of another document.</returns>
    /// <exception cref="ModuleCallException">An argument is invalid, or names a secret.</exception>
    public static OptionQuery? Parse(string document)
    {
        if (document.Split(' ', MaxArguments + 2) is not [Document, .. var arguments])
        {
            return null;
        }

        if (arguments.Length > MaxArguments)
        {
            throw new ModuleCallException(-Errno.Invalid, $"{Document} takes at most {MaxArguments} arguments");
        }

        List<(string Type, string Name)> options = [];
        List<int> osds = [];
        foreach (var argument in arguments.Where(static argument => argument.Length > 0).Distinct())
        {
            if (argument.Split(':') is [("mon" or "mgr" or "osd") and var type, { Length: > 0 } name])
            {
                RequireReadable(name);
                options.Add((type, name));
            }
            else if (argument.Split('.') is ["osd", var id] && int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var n))
            {
                osds.Add(n);
            }
            else
            {
                throw new ModuleCallException(
                    -Errno.Invalid, $"{Document} takes mon:OPTION, mgr:OPTION, osd:OPTION or osd.ID, not '{ModuleText.OneLine(argument)}'");
            }
        }

        return new OptionQuery(options, osds);
    }

    private static void RequireReadable(string name)
    {
        // Other modules' options have their own capability, and can be secret under any name.
        var isOfModule = name.Contains('/', StringComparison.Ordinal) && !name.StartsWith("mgr/balancer/", StringComparison.Ordinal);
        if (isOfModule || CephSecrets.IsSecret(name))
        {
            throw new ModuleCallException(
                -Errno.AccessDenied, $"{Document} does not show '{ModuleText.OneLine(name)}', which is a secret or a module's option");
        }
    }
}
