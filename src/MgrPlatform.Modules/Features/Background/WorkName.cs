using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Features.Background;

/// <summary>The name of a schedule or a job, which becomes part of a key in the monitors' store.</summary>
internal static partial class WorkName
{
    /// <exception cref="FormatException">The name is missing or invalid.</exception>
    public static string Read(JsonElement declaration, string where)
    {
        var name = DeclarationFields.Text(declaration, "name", where);
        return IsValid(name) ? name : throw new FormatException(
            $"'{where}name' is '{name}'; use up to 64 letters, digits and _.- and begin with a letter or an underscore");
    }

    public static bool IsValid(string name) => Pattern().IsMatch(name);

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_.-]{0,63}\z")]
    private static partial Regex Pattern();
}
