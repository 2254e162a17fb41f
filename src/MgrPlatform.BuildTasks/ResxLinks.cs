using System.Xml;
using System.Xml.Linq;

namespace MgrPlatform.BuildTasks;

/// <summary>Finds the files whose content a .resx file embeds. MSBuild has no item for them.</summary>
internal static class ResxLinks
{
    public static IEnumerable<string> Find(string resource) =>
        from data in Read(resource)
        where ((string?)data.Attribute("type"))?.StartsWith("System.Resources.ResXFileRef", StringComparison.Ordinal) == true
        let path = PathIn(((string?)data.Element("value") ?? "").Trim())
        select Path.Combine(Path.GetDirectoryName(resource)!, path.Replace('\\', '/'));

    /// <param name="value"><c>PATH;TYPE</c>, optionally with <c>;ENCODING</c>. A path that contains a semicolon is quoted.</param>
    private static string PathIn(string value) => value.StartsWith('"') ? value.Split('"')[1] : value.Split(';')[0];

    private static IEnumerable<XElement> Read(string resource)
    {
        try
        {
            return resource.EndsWith(".resx", StringComparison.OrdinalIgnoreCase) ? XDocument.Load(resource).Root!.Elements("data") : [];
        }
        catch (Exception error) when (error is XmlException or IOException)
        {
            return []; // The build reports it, and the file itself is watched.
        }
    }
}
