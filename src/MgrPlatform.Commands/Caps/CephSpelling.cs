using System.Globalization;

namespace MgrPlatform.Commands.Caps;

/// <summary>
/// The text that Ceph compares with a capability's restriction: <c>1</c> or <c>0</c> for a boolean, and six significant digits for a
/// float. Only arguments that are declared with these types have it, so that the string <c>1.0</c> never passes for <c>1</c>.
/// </summary>
public static class CephSpelling
{
    public static IReadOnlyDictionary<string, string> Of(CommandDeclaration command, IReadOnlyDictionary<string, string> arguments)
    {
        var spellings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, text) in arguments)
        {
            if (text is "true" or "false" && command.Declares(name, "CephBool"))
            {
                spellings[name] = text == "true" ? "1" : "0";
            }
            else if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
                && command.Declares(name, "CephFloat"))
            {
                spellings[name] = number.ToString("g6", CultureInfo.InvariantCulture);
            }
        }

        return spellings;
    }
}
