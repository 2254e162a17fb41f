using System.Text.Json;

namespace MgrPlatform.CephTool.Words;

/// <summary>Renders a JSON reply with the template of <c>-f template=…</c>.</summary>
/// <exception cref="CommandLineException">The template is invalid or fails to render.</exception>
public delegate string TemplateRenderer(string template, JsonElement reply);
