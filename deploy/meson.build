# demo.sh finds the example beside itself.
install_data('demo.sh', 'demo.py', install_dir: get_option('datadir') / 'shikiri', install_mode: 'rwxr-xr-x')
install_subdir('example', install_dir: get_option('datadir') / 'shikiri', exclude_directories: '__pycache__')
