using MgrPlatform.PluginSdk;

namespace UrlProbe;

/// <summary>The module's options, which an operator sets with <c>ceph config set</c>.</summary>
public sealed class ProbeOptions
{
    [ModuleOption(Description = "The URLs to request, separated by spaces")]
    public string Urls { get; set; } = "";
}
