using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Apply;

/// <summary>Reports a command that failed. Its advice names the flags of that command, which <c>module apply</c> does not have.</summary>
internal static partial class StepFailure
{
    public static ApplyException Of(long line, JsonObject command, CommandResult result)
    {
        // The report that follows the error of a dry run is omitted.
        var message = RefusedValue().Replace(result.Status, SecretArguments.Mask).Split("\n\n")[0].TrimEnd();
        return new ApplyException(line, $"'{command["prefix"]}' failed: {Flag().Replace(message, flag => Translate(flag, command))}");
    }

    private static string Translate(Match match, JsonObject command)
    {
        if (match.Groups["flag"] is not { Success: true } flag)
        {
            return match.Value;
        }

        if ($"{command["prefix"]}" == "mgr module enable")
        {
            return $"{(match.Groups["pass"].Success ? "use " : "")}the command 'mgr module enable {command["module"]} --{flag.Value}'";
        }

        return $"{(match.Groups["pass"].Success ? "add " : "")}'{flag.Value.Replace('-', '_')}: true' in the module's entry";
    }

    /// <summary>It may be a password that was written under the wrong name.</summary>
    [GeneratedRegex("(?<=of module \\w+ cannot be ').*(?='; expected )", RegexOptions.Singleline)]
    private static partial Regex RefusedValue();

    /// <summary>A whole command in quotes works as it is, so the first alternative skips it.</summary>
    [GeneratedRegex(@"'(ceph|mgrp) [^'\n]*'|(?<pass>pass )?--(?<flag>force|restore-data|no-data-copy)\b")]
    private static partial Regex Flag();
}
