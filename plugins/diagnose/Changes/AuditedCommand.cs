using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Diagnose.Pgs;

namespace MgrPlatform.Plugins.Diagnose.Changes;

/// <summary>A command of a client in the audit log.</summary>
/// <param name="Text">The prefix and the arguments that name its object. Values are left out, because they can be secrets.</param>
internal sealed partial record AuditedCommand(string Client, string Text, DateTimeOffset Time)
{
    public static AuditedCommand? Parse(LogLine line)
    {
        if (Command().Match(line.Message) is not { Success: true } match || Unfinished().IsMatch(line.Message))
        {
            return null;
        }

        var names = Argument().Matches(line.Message).Select(static name => name.Groups["value"].Value);
        var text = string.Join(' ', names.Prepend(match.Groups["prefix"].Value)).Replace("\"", "", StringComparison.Ordinal);
        return new AuditedCommand(match.Groups["client"].Value, text, line.Time);
    }

    // Ceph logs a change of the OSD or file system map again when it has finished. It does not log that it has refused one.
    [GeneratedRegex("""("prefix": ?"(osd|fs) .*: dispatch|access denied)$""")]
    private static partial Regex Unfinished();

    // Commands that only read keys are audited like changes. An OSD that starts can move itself in the CRUSH map.
    // Ceph's daemons also log the reads of an admin socket, whereas an mgrp manager logs only changes, with the client's user ID.
    [GeneratedRegex("""entity='(?<client>client\.[^']+|osd\.[0-9]+(?=.*create-or-move)|(?<=uid=[0-9]+' entity=')admin socket)"""
        + """' cmd=.*?"prefix": ? ?"(?!auth (get|ls|list|export|print))(?<prefix>[a-z0-9 _-]+)""")]
    private static partial Regex Command();

    [GeneratedRegex("""[{, ]"(flags|pgid|who|name|pool|fs_name|var|key|ids?|entity|module|role|role_or_gid)": ?"""
        + """(\[(?<value>[^\]]{1,80})|"(?<value>[^"]{1,80})|(?<value>[0-9]+))""")]
    private static partial Regex Argument();
}
