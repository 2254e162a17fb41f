namespace MgrPlatform.CephTool.Replies;

/// <summary>What becomes of a command's answer before it is printed.</summary>
public enum ReplyRendering
{
    AsIs,
    Yaml,
    Template,
}
