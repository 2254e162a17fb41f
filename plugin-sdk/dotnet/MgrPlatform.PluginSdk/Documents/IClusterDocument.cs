namespace MgrPlatform.PluginSdk.Documents;

/// <summary>The type of one of the cluster's documents, such as <see cref="OsdMapDocument"/>.</summary>
public interface IClusterDocument
{
    /// <summary>The document's name, as the manifest's <c>documents</c> capability lists it.</summary>
    static abstract string DocumentName { get; }
}
