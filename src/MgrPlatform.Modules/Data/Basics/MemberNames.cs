using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Basics;

/// <summary>Decides whether an unknown member is a misspelling of a valid one.</summary>
internal static class MemberNames
{
    public const int MaxLength = 40;

    private const int ShortLength = 7;

    public static string Normalize(string name) => string.Concat(name.Take(MaxLength).Where(char.IsLetterOrDigit)).ToLowerInvariant();

    /// <summary>Takes normalized names. A short name with another first letter, such as "term" for "perm", is another word.</summary>
    public static bool IsNear(string name, string written) => name.Length > ShortLength
        ? EditDistance.Between(name, written) <= 2
        : EditDistance.Between(name, written) <= 1 && name.FirstOrDefault() == written.FirstOrDefault();
}
