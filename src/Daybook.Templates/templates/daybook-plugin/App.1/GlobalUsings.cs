global using Daybook;
global using Daybook.Plugins;
