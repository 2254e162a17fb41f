using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.Placement.Shell;

/// <summary>The flags with which a script's commands select the cluster and the client. Each takes a value.</summary>
internal static class ConnectionFlags
{
    public static IReadOnlyList<string> Spellings { get; } =
    [
        .. CommandLineFlag.Common.Where(static flag => flag.TakesValue).SelectMany(static flag => flag.Aliases.Append($"--{flag.Name}")),
        "--id", "--user", "--dir", "--connect-timeout",
    ];
}
