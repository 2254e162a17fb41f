namespace MgrPlatform.CephTool.Formats;

/// <summary>How a command's reply is converted before it is printed.</summary>
public enum ReplyRendering
{
    AsIs,
    Yaml,
    Template,
}
