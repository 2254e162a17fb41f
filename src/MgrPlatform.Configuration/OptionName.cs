using System.Text;

namespace MgrPlatform.Configuration;

/// <summary>Normalizes option names. <c>mon host</c>, <c>mon_host</c> and <c>mon-host</c> are the same option.</summary>
public static class OptionName
{
    /// <summary>Replaces each dash and each run of white space with an underscore.</summary>
    public static string Normalize(string name)
    {
        var normal = new StringBuilder(name.Length);
        var wasBlank = false;
        foreach (var letter in name.AsSpan().Trim())
        {
            var isBlank = char.IsWhiteSpace(letter);
            if (!isBlank || !wasBlank)
            {
                normal.Append(isBlank || letter == '-' ? '_' : letter);
            }

            wasBlank = isBlank;
        }

        return normal.ToString();
    }
}
