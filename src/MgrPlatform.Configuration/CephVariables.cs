using System.Globalization;
using System.Text;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Configuration;

/// <summary>
/// Expands <c>$cluster</c>, <c>$type</c>, <c>$id</c>, <c>$num</c>, <c>$name</c>, <c>$host</c>, <c>$pid</c>, <c>$data_dir</c>,
/// <c>$home</c>, <c>$cctid</c> and <c>$option</c>, with or without braces. Unknown variables are left unchanged.
/// </summary>
internal sealed class CephVariables(EntityName name, string cluster, Func<string, string?> findOption)
{
    private const int DepthLimit = 10;

    // Options can refer to each other many times over. The limit keeps a short value from growing without bound.
    private int _charactersLeft = 1 << 16;

    /// <summary>Expands one value. Use a new instance for each value, because the size limit applies per instance.</summary>
    public string Expand(string value) => Expand(value, 0);

    private string Expand(string value, int depth)
    {
        if (!value.Contains('$', StringComparison.Ordinal) || depth > DepthLimit)
        {
            return value;
        }

        var result = new StringBuilder(value.Length);
        for (var i = 0; i < value.Length;)
        {
            if (value[i] == '$' && _charactersLeft > 0 && TakeName(value, i) is { Name.Length: > 0 } variable
                && Resolve(variable.Name) is { } replacement)
            {
                _charactersLeft -= replacement.Length + 1;
                result.Append(Expand(replacement, depth + 1));
                i = variable.End;
            }
            else
            {
                result.Append(value[i++]);
            }
        }

        return result.ToString();
    }

    private static (string Name, int End) TakeName(string value, int dollar)
    {
        var start = dollar + 1;
        var hasBrace = start < value.Length && value[start] == '{';
        if (hasBrace)
        {
            start++;
        }

        var end = start;
        while (end < value.Length && (char.IsAsciiLetterOrDigit(value[end]) || value[end] == '_'))
        {
            end++;
        }

        var name = value[start..end];
        return !hasBrace ? (name, end) : end < value.Length && value[end] == '}' ? (name, end + 1) : ("", end);
    }

    private string? Resolve(string variable) => variable switch
    {
        "cluster" => cluster,
        "type" => name.Type.ToName(),
        "id" or "num" => name.Id,
        "name" => name.ToString(),
        "pid" => Environment.ProcessId.ToString(CultureInfo.InvariantCulture),
        "cctid" => "0", // Ceph uses it to distinguish the clients in one process. mgrp has only one.
        "home" => Environment.GetEnvironmentVariable("HOME") ?? "",
        "host" => findOption("host") is { Length: > 0 } host ? host : HostName.WithoutDomain,
        "data_dir" => findOption($"{name.Type.ToName()}_data"),
        _ => findOption(variable),
    };
}
