#!/usr/bin/env bash
# bundle.sh DIRECTORY: writes the compressed files of the page into DIRECTORY/files, and assets.cpp, which includes them.
set -euo pipefail

output=$1
files=$output/files
cd "$(dirname "$0")"
[ -d node_modules/preact ] || { echo 'the packages of the web page are missing; run ./dev setup' >&2; exit 1; }
rm -rf "$files" && mkdir -p "$files"

options=(--bundle --minify --preserve-symlinks --target=es2022 --legal-comments=none --log-level=warning "--outdir=$files")
esbuild "${options[@]}" --format=esm --splitting --jsx=automatic --jsx-import-source=preact src/main.tsx
# The sandboxed frame cannot load modules.
esbuild "${options[@]}" --format=iife src/frame.ts
cp static/* node_modules/swagger-ui-dist/swagger-ui{-bundle.js,.css} "$files"
gzip -9n "$files"/*

# The digests make the source change with the files, which the compiler's cache cannot see.
number=0
rows=()
{
    echo '#include "ui/assets.h"'
    for file in "$files"/*.gz; do
        symbol=shoal_ui_asset_$((number++))
        printf 'asm(".pushsection .rodata\\n.global %s\\n.hidden %s\\n%s: .incbin \\"%s\\"\\n.popsection");\n' \
            "$symbol" "$symbol" "$symbol" "$file"
        echo "extern \"C\" const char ${symbol}[];"
        rows+=("{\"$(basename "$file" .gz)\", \"$(sha256sum <"$file" | cut -c1-16)\", {$symbol, $(stat -c %s "$file")}},")
    done
    echo 'std::span<const shoal::ui::Asset> shoal::ui::assets() {'
    echo "    static const Asset kAssets[] = {${rows[*]}};"
    echo '    return kAssets;'
    echo '}'
} >"$output/assets.cpp"
